import{b as r,c as m}from"./chunk-H7ZNOLFX.js";import"./chunk-FXTWROB2.js";import"./chunk-2X7SSNKD.js";export{r as Calendars,m as closedWords};
