import{b as r,c as m,d as p,e as t,f as e}from"./chunk-LVJZE5PL.js";import"./chunk-NO4D2KX3.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
