import{b as r,c as m}from"./chunk-HVK6MLUK.js";import"./chunk-RG66OBAJ.js";import"./chunk-HUVV3AOH.js";export{r as Calendars,m as closedWords};
