import{b as r,c as m}from"./chunk-ZY7UIEMH.js";import"./chunk-R5FD3LPU.js";import"./chunk-HTM6HIOH.js";export{r as Calendars,m as closedWords};
