import{b as r,c as m}from"./chunk-JF7KIOPD.js";import"./chunk-VNLLBF4M.js";import"./chunk-IHFJD2X2.js";export{r as Calendars,m as closedWords};
