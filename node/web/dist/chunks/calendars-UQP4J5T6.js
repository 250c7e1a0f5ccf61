import{b as r,c as m}from"./chunk-E7Y4K5OQ.js";import"./chunk-TCF35AEP.js";import"./chunk-CQBIY2R4.js";export{r as Calendars,m as closedWords};
