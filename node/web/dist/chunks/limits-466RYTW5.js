import{b as r,c as m,d as p,e as t,f as e}from"./chunk-G5TRMA4W.js";import"./chunk-6W7IRKPV.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
