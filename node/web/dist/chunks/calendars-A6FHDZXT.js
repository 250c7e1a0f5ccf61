import{c as r,d as m}from"./chunk-6KTZNVBV.js";import"./chunk-7WGUTGJW.js";export{r as Calendars,m as closedWords};
