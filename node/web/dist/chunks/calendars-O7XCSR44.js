import{b as r,c as m}from"./chunk-E5AODPAI.js";import"./chunk-7HOGHZBK.js";import"./chunk-UWOUAKJQ.js";export{r as Calendars,m as closedWords};
