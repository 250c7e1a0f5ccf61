import{b as r,c as m}from"./chunk-LZPS5KDZ.js";import"./chunk-E5RRRRCO.js";import"./chunk-3B5V2775.js";export{r as Calendars,m as closedWords};
