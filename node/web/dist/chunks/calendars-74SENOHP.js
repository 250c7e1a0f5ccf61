import{b as r,c as m}from"./chunk-2W4WPHQV.js";import"./chunk-FBBB2MGR.js";import"./chunk-YRG2HVRM.js";export{r as Calendars,m as closedWords};
