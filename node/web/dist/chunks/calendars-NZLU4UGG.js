import{b as r,c as m}from"./chunk-JUR7GEZE.js";import"./chunk-VQAMGXF2.js";import"./chunk-VXECGE4H.js";export{r as Calendars,m as closedWords};
