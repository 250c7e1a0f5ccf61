import{b as r,c as m}from"./chunk-5IWNS5ZK.js";import"./chunk-KMUJ7TSX.js";import"./chunk-WHMC3MGD.js";export{r as Calendars,m as closedWords};
