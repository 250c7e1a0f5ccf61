import{c as r,d as m}from"./chunk-RJW42CV2.js";import"./chunk-IV7NIKKH.js";export{r as Calendars,m as closedWords};
