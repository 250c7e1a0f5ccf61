import{b as r,c as m}from"./chunk-5VASZ4ZV.js";import"./chunk-U3GDDNCR.js";import"./chunk-JRBGMBPP.js";export{r as Calendars,m as closedWords};
