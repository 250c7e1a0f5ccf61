import{b as r,c as m}from"./chunk-HOUW2DX5.js";import"./chunk-H4K6E25I.js";import"./chunk-PEXUHILV.js";export{r as Calendars,m as closedWords};
