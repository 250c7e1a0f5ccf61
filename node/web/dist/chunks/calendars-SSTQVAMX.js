import{b as r,c as m}from"./chunk-YR5PEBQY.js";import"./chunk-V5FP5KLA.js";import"./chunk-TMQVY7AG.js";export{r as Calendars,m as closedWords};
