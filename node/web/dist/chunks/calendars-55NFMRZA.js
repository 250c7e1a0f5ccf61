import{b as r,c as m}from"./chunk-W3XIQMJP.js";import"./chunk-DCDFCB6Y.js";import"./chunk-6W7IRKPV.js";export{r as Calendars,m as closedWords};
