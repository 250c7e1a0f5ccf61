import{b as r,c as m}from"./chunk-33LI7KRW.js";import"./chunk-AYQUABY6.js";import"./chunk-2OCDIZOJ.js";export{r as Calendars,m as closedWords};
