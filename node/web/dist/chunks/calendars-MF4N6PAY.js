import{b as r,c as m}from"./chunk-BPMXS7NU.js";import"./chunk-UA4UJYP5.js";import"./chunk-MAHQNNBC.js";export{r as Calendars,m as closedWords};
