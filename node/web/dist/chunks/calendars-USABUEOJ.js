import{b as r,c as m}from"./chunk-BDSFSN2T.js";import"./chunk-QUGNSZAP.js";import"./chunk-OTK5XDYZ.js";export{r as Calendars,m as closedWords};
