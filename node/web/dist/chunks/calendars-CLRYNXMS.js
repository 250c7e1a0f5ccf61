import{b as r,c as m}from"./chunk-LT3ILRQ3.js";import"./chunk-MBZOJFW4.js";import"./chunk-DL3CDUEM.js";export{r as Calendars,m as closedWords};
