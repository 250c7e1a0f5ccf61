import{b as r,c as m}from"./chunk-5SJYF36M.js";import"./chunk-4OWBEJUS.js";import"./chunk-MV2RHGJB.js";export{r as Calendars,m as closedWords};
