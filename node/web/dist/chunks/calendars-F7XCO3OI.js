import{b as r,c as m}from"./chunk-72PKM3ZD.js";import"./chunk-KYT5W3BB.js";import"./chunk-5FCTGZXI.js";export{r as Calendars,m as closedWords};
