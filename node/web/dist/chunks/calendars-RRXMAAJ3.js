import{b as r,c as m}from"./chunk-GXWUQ5TW.js";import"./chunk-4RD3RSIA.js";import"./chunk-DQBB65MI.js";export{r as Calendars,m as closedWords};
