import{b as r,c as m}from"./chunk-BXJLETUL.js";import"./chunk-T3QDKGMX.js";import"./chunk-P5RZ75TT.js";export{r as Calendars,m as closedWords};
