import{c as r,d as m}from"./chunk-TJ4375NV.js";import"./chunk-YC3MJHYJ.js";export{r as Calendars,m as closedWords};
