import{b as r,c as m}from"./chunk-JLX7AJJD.js";import"./chunk-5KDTI4FK.js";import"./chunk-75UQOYBH.js";export{r as Calendars,m as closedWords};
