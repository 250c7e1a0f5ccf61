import{b as r,c as m}from"./chunk-NCCJRWA7.js";import"./chunk-Z2NKOH6H.js";import"./chunk-4Y66NSNK.js";export{r as Calendars,m as closedWords};
