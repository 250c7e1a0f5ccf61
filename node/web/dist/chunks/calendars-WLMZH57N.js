import{c as r,d as m}from"./chunk-5KRJVYP3.js";import"./chunk-7PSCLD2T.js";export{r as Calendars,m as closedWords};
