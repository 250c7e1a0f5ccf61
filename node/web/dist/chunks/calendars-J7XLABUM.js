import{b as r,c as m}from"./chunk-N5D7RIAG.js";import"./chunk-JZ6YH5BE.js";import"./chunk-Q6XGTATC.js";export{r as Calendars,m as closedWords};
