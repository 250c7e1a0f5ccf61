import{c as r,d as m}from"./chunk-PQ7FBPY4.js";import"./chunk-H6HF7ANX.js";export{r as Calendars,m as closedWords};
