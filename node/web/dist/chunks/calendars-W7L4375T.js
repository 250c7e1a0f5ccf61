import{b as r,c as m}from"./chunk-D6BZS2YX.js";import"./chunk-UIXY4XTT.js";import"./chunk-WZC4JLZH.js";export{r as Calendars,m as closedWords};
