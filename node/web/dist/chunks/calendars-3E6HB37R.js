import{b as r,c as m}from"./chunk-KCI2OHCP.js";import"./chunk-45MWLNSI.js";import"./chunk-TTI37GPK.js";export{r as Calendars,m as closedWords};
