import{b as r,c as m}from"./chunk-HJTGOOO4.js";import"./chunk-N7ILDP6X.js";import"./chunk-C2V7LWQH.js";export{r as Calendars,m as closedWords};
