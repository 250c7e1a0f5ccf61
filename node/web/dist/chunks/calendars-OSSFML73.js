import{b as r,c as m}from"./chunk-JPN6AXGC.js";import"./chunk-V7KZDUHF.js";import"./chunk-M4XXTFEK.js";export{r as Calendars,m as closedWords};
