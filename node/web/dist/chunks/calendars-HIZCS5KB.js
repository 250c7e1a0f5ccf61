import{b as r,c as m}from"./chunk-3C7RXFFL.js";import"./chunk-AHEFTURF.js";import"./chunk-TLECIGZN.js";export{r as Calendars,m as closedWords};
