import{b as r,c as m}from"./chunk-QIVSAAPA.js";import"./chunk-ANX3TMD7.js";import"./chunk-QFOMGNGL.js";export{r as Calendars,m as closedWords};
