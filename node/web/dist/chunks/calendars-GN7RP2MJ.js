import{b as r,c as m}from"./chunk-LF57KRCV.js";import"./chunk-DYZS7UK3.js";import"./chunk-4AZIJLKB.js";import"./chunk-LB4CDIW4.js";export{r as Calendars,m as closedWords};
